// Filters the symptoms page. The known messages are the page's `samp` elements. Pasted log lines are
// noisy, so symptoms that only share words with the text are a last resort, and are labeled as such.

const search = document.querySelector("search");
const field = search.querySelector("textarea");
const { known, similar, variablePart } = search.dataset;

const tokenize = (text) => text.toLowerCase().match(/[a-z0-9]+/g) ?? [];
const normalize = (text) => ` ${tokenize(text).join(" ")} `;
const textsOf = (element, selector) => [...element.querySelectorAll(selector)].map((part) => part.textContent);
const entriesOf = (selector) =>
  [...document.querySelectorAll(selector)].map((element) => ({
    element,
    messages: textsOf(element, "samp"),
    text: normalize(textsOf(element, ":scope > :is(.system, h2, pre, .runs)").join(" ")),
  }));
const symptoms = entriesOf(".incidents > li");
const rules = entriesOf(".rules li");

/** Returns whether the normalized text `words` has the fixed parts of `message`, in their order. */
function containsMessage(words, message) {
  let position = 0;
  for (const part of message.split(variablePart).map(normalize)) {
    const start = words.indexOf(part, position);
    if (start < 0) return false;
    // The space after one part may also be the space before the next.
    position = start + part.length - 1;
  }
  return true;
}

/** Returns the symptoms that share the most words with `text`, weighted by inverse document frequency. */
function sharingWords(text) {
  const hits = [...new Set(tokenize(text))]
    .filter((word) => word.length > 2)
    .map((word) => symptoms.filter((symptom) => symptom.text.includes(` ${word}`)));
  const score = (entry) => hits.reduce((sum, found) => sum + (found.includes(entry) ? 1 / found.length : 0), 0);
  const best = Math.max(...symptoms.map(score));
  return symptoms.filter((entry) => score(entry) > best / 2);
}

/** Returns the entries to show for `text`, and a status that says how reliable they are. */
function lookUp(text) {
  const words = normalize(text);
  // As in the checker, a rule comes first, because invalid settings can cause any symptom.
  for (const entries of [rules, symptoms]) {
    const quoted = entries.filter(({ messages }) => messages.some((message) => containsMessage(words, message)));
    if (quoted.length > 0) return { shown: quoted, status: known };
  }

  const related = sharingWords(text);
  if (related.length > 0) return { shown: related, status: similar };
  return { shown: [...symptoms, ...rules], status: text.trim() && "Nothing matches, so all symptoms are shown." };
}

function filter() {
  const { shown, status } = lookUp(field.value);
  for (const entry of [...symptoms, ...rules]) entry.element.toggleAttribute("hidden", !shown.includes(entry));
  document.querySelector(".rules").toggleAttribute("hidden", !rules.some((rule) => shown.includes(rule)));
  search.querySelector("[role=status]").textContent = status;
}

search.hidden = false;
field.addEventListener("input", filter);
// The browser restores the text when the user navigates back from a run.
addEventListener("pageshow", filter);
