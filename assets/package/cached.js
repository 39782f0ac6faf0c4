/** Memoizes an async `load` function by name. Failures are not cached, so the next call retries. */
export function cached(load) {
  const results = new Map();
  return (name) => {
    if (!results.has(name)) results.set(name, load(name));
    results.get(name).catch(() => results.delete(name));
    return results.get(name);
  };
}
