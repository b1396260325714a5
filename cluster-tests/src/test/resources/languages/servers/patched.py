# SPDX-License-Identifier: Apache-2.0
"""An application that patches the process before its imports. With --preload, that is the master."""

import importlib

from gevent import monkey

monkey.patch_all()
wsgi = importlib.import_module("orders").wsgi
