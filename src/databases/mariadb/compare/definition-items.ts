// Turns the statements of SHOW CREATE into definitions. The columns, indexes and constraints of a table are items of their own.
import type { Reading } from '../../common/reading.ts';
import { unescapePrinted } from '../../common/row-source.ts';
import { QUOTED_NAME, unquoteName } from '../sql.ts';
import { NEVER_COMPARED, type ShownObject } from './show-create.ts';

const DEFINER = new RegExp(` DEFINER=${QUOTED_NAME}(?:@${QUOTED_NAME})?`);
/** A line of CREATE TABLE. */
const PART = new RegExp(`^  (?:(PRIMARY KEY)|(CONSTRAINT )?((?:\\w+ )?KEY )?${QUOTED_NAME})`);
/** A comment, or else a token: a text, a quoted name, a word or a sign. */
const TOKEN =
  /(?:#|--(?=\s))[^\n]*|\/\*(?!M?!)[^]*?\*\/|('(?:[^'\\]|\\[^])*'|"(?:[^"\\]|\\[^])*"|`[^`]*`|\w+|\S)/g;

/** The client drops the comments of a routine when it loads a dump, and with them the space around them. */
const normalise = (sql: string): string =>
  [...sql.matchAll(TOKEN)].flatMap(([, token]) => token ?? []).join(' ');

export function addDefinitions(reading: Reading, objects: readonly ShownObject[]): void {
  for (const { kind, name, printed, details } of objects) {
    const columns = printed.replaceAll(NEVER_COMPARED, '').split('\t').map(unescapePrinted);
    const statement = columns.find((one, at) => at > 0 && /^create\b/i.test(one)) ?? '';
    const [table, ...action] = details;
    const called = `${kind.toLowerCase()} ${name}${table === undefined ? '' : ` of ${table}`}`;
    if (kind === 'TABLE') addTable(reading, name, statement, printed);
    else if (kind === 'DATABASE')
      reading.add({
        kind: 'definition',
        name: 'the default character set or collation',
        presence: 'defaults',
        aspects: { defaults: statement },
      });
    else {
      const normalised = normalise(table === undefined ? statement.replace(DEFINER, '') : action.join(' '));
      reading.addDefinition(
        called,
        columns.slice(1).join(' '),
        normalised,
        table === undefined ? [] : [`table ${table}`],
      );
      reading.add({
        kind: 'privilege',
        name: `the definer of ${called}`,
        presence: 'roles and grants',
        aspects: { 'roles and grants': DEFINER.exec(statement)?.[0] ?? '' },
        partOf: [called],
      });
    }
  }
}

function addTable(reading: Reading, table: string, statement: string, printed: string): void {
  const whole = `table ${table}`;
  const rest: string[] = [];
  let position = 0;
  for (const line of statement.split('\n')) {
    const [isPart, primary, constraint, index, name = ''] = PART.exec(line) ?? [];
    const text = line.trim().replace(/,$/, '');
    const noun = constraint ? 'constraint' : index ? 'index' : 'column';
    const called = `${primary ? 'the primary key' : `${noun} ${unquoteName(name)}`} of ${table}`;
    const placed = noun === 'column' && !primary && isPart ? `${text} (column ${++position})` : text;
    if (isPart) reading.addDefinition(called, placed, placed, [whole]);
    else rest.push(text);
  }
  reading.addDefinition(whole, rest.join(' '), rest.join(' '));
  const [, next = '1'] = /\\n\).*? AUTO_INCREMENT=(\d+)/.exec(printed) ?? [];
  if (statement.includes(' AUTO_INCREMENT')) reading.addCounter(`AUTO_INCREMENT of ${table}`, next, [whole]);
}
