# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Name a difference as the cause where only an effect was measured (Mill's method of difference; docs/internals/twins.md).

factors    which settings and states can produce which failure
failures   which parts fail, and which of their twins work
contrast   what all failing parts share and no working twin has
naming     the causes, with such a difference as their title

PRIVATE to the collection.
"""

from .failures import Surroundings
from .naming import with_contrasts

__all__ = ["Surroundings", "with_contrasts"]
