// Sphinx's default weights, with the guides first: the long reference pages contain almost every word.
var Scorer = {
  score: ([page, , , , score]) => score + (/^(start|tasks)\//.test(page) ? 6 : 0),
  objNameMatch: 11,
  objPartialMatch: 6,
  objPrio: { 0: 15, 1: 5, 2: -5 },
  objPrioDefault: 0,
  title: 15,
  partialTitle: 7,
  term: 5,
  partialTerm: 2,
};
