# SPDX-License-Identifier: Apache-2.0
"""Returns each packet of a TUN device to the kernel after a delay, because not every kernel has netem.

usage: delay.py DEVICE MILLISECONDS
"""

import fcntl
import os
import select
import struct
import sys
from collections import deque
from time import monotonic

TUNSETIFF, IFF_TUN, IFF_NO_PI = 0x400454CA, 0x1, 0x1000

device = os.open("/dev/net/tun", os.O_RDWR)
fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH22x", sys.argv[1].encode(), IFF_TUN | IFF_NO_PI))
delay = int(sys.argv[2]) / 1000
packets = deque()
while True:
    if select.select([device], [], [], max(0, packets[0][0] - monotonic()) if packets else None)[0]:
        packets.append((monotonic() + delay, os.read(device, 65536)))
    while packets and packets[0][0] <= monotonic():
        os.write(device, packets.popleft()[1])
