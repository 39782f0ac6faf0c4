// Measures the cards of the state view, for the tests in all engines.

/**
 * Steps through all keyframes with the arrow keys, from the end. Runs in the page, and returns each
 * text that leaves its box or covers another, and each card that moves.
 */
export async function cardDefects() {
  const defects = new Set();
  const all = (selector) => [...document.querySelectorAll(selector)];
  const places = () =>
    JSON.stringify(
      all(".card").map((card) => [
        card.offsetLeft,
        Math.round(card.getBoundingClientRect().top + scrollY),
        card.offsetWidth,
        card.offsetHeight,
      ]),
    );
  const first = places();
  const inspect = () => {
    if (places() !== first) defects.add("a card moves");
    const walker = document.createTreeWalker(document.querySelector(".cards"), NodeFilter.SHOW_TEXT);
    const earlier = [];
    for (let node = walker.nextNode(); node; node = walker.nextNode()) {
      const text = node.textContent.trim();
      if (!text || node.parentElement.closest("[aria-hidden]")) continue;
      const box = node.parentElement.closest(".sheet, .meter, .client-words, .card, body").getBoundingClientRect();
      const range = new Range();
      range.selectNode(node);
      const em = Number.parseFloat(getComputedStyle(node.parentElement).fontSize);
      for (const { left, right, y, height } of range.getClientRects()) {
        // A font's box includes blank space above and below its letters.
        const [top, bottom] = [y + (height - em) / 2, y + (height + em) / 2];
        if (Math.max(box.left - left, right - box.right, box.top - top, bottom - box.bottom) > 1)
          defects.add(`“${text}” leaves its box`);
        const covers = (other) =>
          Math.min(right - other.left, other.right - left, bottom - other.top, other.bottom - top) > 1;
        if (earlier.some(covers)) defects.add(`“${text}” covers another text`);
        earlier.push({ left, right, top, bottom });
      }
    }
  };
  const position = () =>
    all(".cap, .cards")
      .map((part) => part.textContent)
      .join() + document.documentElement.dataset.playback;
  let before;
  while (before !== position()) {
    before = position();
    inspect();
    document.body.dispatchEvent(new KeyboardEvent("keydown", { key: "ArrowLeft", bubbles: true }));
    await new Promise((resolve) => setTimeout(resolve));
  }
  return [...defects];
}
