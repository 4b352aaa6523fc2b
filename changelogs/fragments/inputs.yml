---
minor_changes:
  - A waiver that matches no finding is named on the screen, and under ``ignored_waivers``. A file without waivers is accepted.
  - Files of expectations, waivers and checks may use merge keys, and UTF-16. A mistake is reported with its line and what to do.
  - Blanks separate names in options such as ``midonet_maintenance``, as commas do.
bugfixes:
  - A custom check with an emoji is no longer refused, and hidden files in a directory of checks are left out.
  - The files ``midolman.conf`` and ``midonet.conf`` are read as MidoNet reads them. A comment after a value is no longer part of it.
  - The files ``zoo.cfg`` and ``.midonetrc`` give the same values on hosts and on the controller, also with the line ends of Windows.
  - An openrc file may have any blanks and quotes, no final newline, and variables that it sets itself.
breaking_changes:
  - A service that is a bare number is refused, unless Neutron knows that protocol by name, as it knows 47. Write ``tcp/22`` for a port, and
    ``ip/99`` for another protocol. Stored records keep their meaning.
  - A word that Ansible leaves over when it cuts ``-e`` at a blank is refused. Write ``-e "NAME='two words'"``, or remove the word.
  - A threshold outside its range is refused. Write a ratio as 0.9, and not as 90. To silence a check, add a waiver.
  - A password or token that YAML reads as a number, a date or a truth value is refused, in the inventory plugin's file and in
    ``clouds.yaml``. Put it in quotes.
  - On API hosts too, the settings of ``.midonetrc`` must be below a line ``[cli]``. Add that line if it is missing.
  - A file of more than 2 MB, 2,000 expectations or 2,000 waivers is refused. Join entries with lists and wildcards.
