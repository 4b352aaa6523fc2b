// Reports link to reference/checks.html#ID, a row of the table. Go on to the check's description on the page of its role.
function followCheck() {
  const anchor = document.getElementById(location.hash.slice(1));
  const link = anchor?.closest("#checks td")?.querySelector("a");
  if (link) location.replace(link.href);
}
addEventListener("DOMContentLoaded", followCheck);
addEventListener("hashchange", followCheck);
