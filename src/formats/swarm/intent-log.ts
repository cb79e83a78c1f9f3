// Upgrades the intent log that a killed `swarm backup` or `swarm restore` of the first release left on a manager.

const RENAMED: Record<string, string> = { doing: 'operation', aside: 'previous', coming: 'staging' };

/** Returns its JSON with today's names of fields. @throws SyntaxError */
export const parseIntentLog = (text: string): unknown => JSON.parse(text, renameFields);

function renameFields(_key: string, value: unknown): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([name, field]) => [RENAMED[name] ?? name, field]));
}
