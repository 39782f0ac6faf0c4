// @ts-check
// Finds an order of a module's functions in which similar ones are neighbors. Gzip looks back only
// 32 kB, so the module then compresses over 1 % better.

const CODE_SECTION = 10;

/** The length of the byte sequences by which functions are compared. */
const FRAGMENT_BYTES = 6;

/** A fragment that more functions than this contain is within gzip's reach in any order. */
const MAX_OWNERS = 60;

/** The next function is compared with this many bytes before it. */
const WINDOW_BYTES = 8_000;

/** Counts as the part of each function that nothing matches, so that the tiny ones do not all come first. */
const OVERHEAD_BYTES = 20;

/**
 * Returns the body of each function that a module defines.
 * @param {Uint8Array} binary
 * @returns {Uint8Array[]}
 */
export function functionBodies(binary) {
  let offset = 8;
  /** @returns {number} */
  const readNumber = () => {
    const byte = binary[offset++];
    return byte < 128 ? byte : byte - 128 + 128 * readNumber();
  };
  /** @returns {Uint8Array} */
  const readBytes = () => {
    const length = readNumber();
    offset += length;
    return binary.subarray(offset - length, offset);
  };

  while (offset < binary.length && binary[offset++] !== CODE_SECTION) readBytes();
  if (offset >= binary.length) return [];
  readNumber();
  return Array.from({ length: readNumber() }, readBytes);
}

/**
 * Returns the indexes of `bodies` in a greedy order: the next body is the one most like those just placed.
 * @param {Uint8Array[]} bodies
 * @returns {number[]}
 */
export function orderBySimilarity(bodies) {
  const fragments = bodies.map(fragmentsOf);
  /** @type {Map<number, number[]>} */
  const owners = new Map();
  for (const [index, own] of fragments.entries()) {
    for (const fragment of own) owners.getOrInsert(fragment, []).push(index);
  }

  // For each body, the number of its fragments that the window contains.
  const matches = bodies.map(() => 0);
  /** @type {Map<number, number>} */
  const inWindow = new Map();
  /** @type {(index: number, change: 1 | -1) => void} */
  const count = (index, change) => {
    for (const fragment of fragments[index]) {
      const before = inWindow.get(fragment) ?? 0;
      inWindow.set(fragment, before + change);
      const sharing = owners.get(fragment) ?? [];
      const entersOrLeaves = before === 0 || before + change === 0;
      if (entersOrLeaves && sharing.length <= MAX_OWNERS) for (const owner of sharing) matches[owner] += change;
    }
  };
  /** @type {(index: number) => number} */
  const share = (index) => matches[index] / (fragments[index].size + OVERHEAD_BYTES);

  const remaining = new Set(bodies.keys());
  /** @type {number[]} */
  const order = [];
  let oldest = 0;
  let windowBytes = 0;
  while (remaining.size > 0) {
    const next = remaining.values().reduce((best, index) => (share(index) > share(best) ? index : best));
    remaining.delete(next);
    order.push(next);
    count(next, 1);
    windowBytes += bodies[next].length;
    while (windowBytes > WINDOW_BYTES && order[oldest] !== next) {
      count(order[oldest], -1);
      windowBytes -= bodies[order[oldest++]].length;
    }
  }
  return order;
}

/**
 * Returns every sequence of `FRAGMENT_BYTES` bytes in `body`, as a number.
 * @param {Uint8Array} body
 * @returns {Set<number>}
 */
function fragmentsOf(body) {
  const bytes = Buffer.from(body);
  const length = Math.max(bytes.length - FRAGMENT_BYTES + 1, 0);
  return new Set(Array.from({ length }, (_, start) => bytes.readUIntBE(start, FRAGMENT_BYTES)));
}

/**
 * Returns a section that names functions by their place in `order`, because Binaryen can sort them only
 * by name. The module imports `importCount` functions, whose indexes precede those that it defines.
 * @param {number[]} order
 * @param {number} importCount
 * @returns {Uint8Array}
 */
export function nameSection(order, importCount) {
  /** @type {(value: number) => number[]} */
  const number = (value) => (value < 128 ? [value] : [128 + (value % 128), ...number(value >>> 7)]);
  /** @type {(bytes: number[]) => number[]} */
  const sized = (bytes) => [...number(bytes.length), ...bytes];
  /** @type {(value: string) => number[]} */
  const text = (value) => sized([...Buffer.from(value)]);

  const places = [...order.entries()].sort(([, one], [, other]) => one - other);
  const names = places.flatMap(([place, index]) => [
    ...number(importCount + index),
    ...text(`f${String(place).padStart(6, "0")}`),
  ]);
  const functionNames = [1, ...sized([...number(order.length), ...names])];
  return Uint8Array.from([0, ...sized([...text("name"), ...functionNames])]);
}
