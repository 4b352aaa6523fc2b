# Cases of this directory that are still judged wrongly, and why. A case that comes right has to leave this list.
