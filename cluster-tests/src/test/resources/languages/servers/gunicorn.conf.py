# SPDX-License-Identifier: Apache-2.0
import os

import muster.gunicorn

bind = os.environ["ADDRESS"]
workers = 2
control_socket_disable = True  # That of gunicorn 25.1 fails in a master that gevent has patched.
when_ready, post_worker_init, on_exit = muster.gunicorn.hooks(os.environ["SERVICE"], "a", f"http://{bind}", drain=1)
