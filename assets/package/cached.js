/** Remembers what `load` resolves to for each name. After a failure, the next call tries again. */
export function cached(load) {
  const results = new Map();
  return (name) => {
    if (!results.has(name)) results.set(name, load(name));
    results.get(name).catch(() => results.delete(name));
    return results.get(name);
  };
}
