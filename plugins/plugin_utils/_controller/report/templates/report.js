"use strict";
// Conveniences only: a report is complete without this script.
const words = document.body.dataset;

const field = document.getElementById("search");
if (field) {
  field.hidden = false;
  const entries = [...document.querySelectorAll("[data-find]")];
  const initially = entries.map((entry) => entry.open);
  field.addEventListener("input", () => {
    const wanted = field.value.toLowerCase().split(/\s+/).filter(Boolean);
    entries.forEach((entry, index) => {
      const text = entry.textContent.toLowerCase();
      entry.hidden = !wanted.every((word) => text.includes(word));
      entry.open = wanted.length ? !entry.hidden : initially[index];
    });
    const found = entries.filter((entry) => !entry.hidden && !entry.querySelector("[data-find]"));
    document.getElementById("found").textContent = wanted.length ? `${words.matches} ${found.length}` : "";
  });
}

function addCopyButton(command) {
  const button = document.createElement("button");
  const label = (word) => Object.assign(button, { textContent: word, ariaLabel: `${word}: ${command.textContent}` });
  label(words.copy);
  button.addEventListener("click", () => {
    // Unlike navigator.clipboard, this also works when a CI server shows the page over plain HTTP.
    getSelection().selectAllChildren(command);
    if (document.execCommand("copy")) label(words.copied);
  });
  command.after(" ", button);
}
document.querySelectorAll(".copy").forEach(addCopyButton);

// Not every browser unfolds the target of a link by itself.
function reveal() {
  const target = document.getElementById(location.hash.slice(1));
  for (let around = target; around; around = around.parentElement) Object.assign(around, { open: true, hidden: false });
  target?.scrollIntoView();
}
addEventListener("hashchange", reveal);
reveal();
