// Joins the parts of the catalog into one hash for each index, view, routine, account and grant.
import { sha256 } from '../../support/sha256.ts';
import type { Definition } from '../common/definition.ts';
import type { Part } from './catalog.ts';

export function toDefinitions(parts: readonly Part[]): Definition[] {
  const tables = new Set(
    parts.filter(({ kind }) => kind === 'table').map(({ database, name }) => `${database}\0${name}`),
  );
  // Views have columns, too.
  const isWanted = ({ kind, database, table }: Part): boolean =>
    kind !== 'table' && (kind !== 'columns' || tables.has(`${database}\0${table}`));
  const byName = Map.groupBy(parts.filter(isWanted), (part) => Object.values(identify(part)).join('\0'));
  return [...byName.values()].map((same) => ({ ...identify(same[0] as Part), hash: hashOf(same) }));
}

/** Accounts belong to no database. */
const isOfServer = ({ kind }: Part): boolean => kind === 'role' || kind === 'grants to';

function identify(part: Part): Omit<Definition, 'hash'> {
  const { database, kind, name, table } = part;
  if (table !== '') return { database, label: [kind, name, 'of'].filter(Boolean).join(' '), object: table };
  return isOfServer(part)
    ? { database: '', label: `${kind} ${name}`, object: '' }
    : { database, label: kind, object: name };
}

function hashOf(parts: readonly Part[]): string {
  const texts = parts.map((part) => (isOfServer(part) ? `${part.database} ${part.text}` : part.text));
  return sha256(texts.sort().join('\n')).slice(0, 12);
}
