# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Send Ethernet frames twice a second for a minute. Arguments: pairs of an interface and a frame in hexadecimal.

Runs on Python 2.7 and 3. probe.sh puts the code in single quotes, so it must not contain any.
"""

from __future__ import absolute_import, division, print_function

import binascii
import signal
import socket
import sys
import time

IPV4 = 0x0800
LIMIT_S = 60


def main():
    """Send the frames twice a second until SIGALRM ends the process after LIMIT_S."""
    signal.signal(signal.SIGALRM, signal.SIG_DFL)
    signal.alarm(LIMIT_S)
    raw = socket.socket(socket.AF_PACKET, socket.SOCK_RAW)
    raw.setblocking(False)
    while True:
        for tap, frame in zip(sys.argv[1::2], sys.argv[2::2]):
            raw.sendto(binascii.unhexlify(frame), (tap, IPV4))
        time.sleep(0.5)


if __name__ == "__main__":
    main()
