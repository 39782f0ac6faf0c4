/** Returns a name for a figure whose author gave it none. It lists each key, to tell figures apart. */
export function defaultTitle(query) {
  const { heading, service = "etcd", scenario = "pause", ...others } = Object.fromEntries(new URLSearchParams(query));
  if (heading) return heading;
  const details = Object.entries(others).map(([key, value]) => `${key} ${value}`);
  return `Distributed lock simulator: ${[service, scenario, ...details].join(", ")}`;
}
