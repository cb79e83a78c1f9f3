// What an expectation asks of the restored stack, and how values are compared.
import type { StoredFile } from '../../../sources/store.ts';
import type { Expectation } from '../../../project/drill-file/definition.ts';
import type { RunningService } from '../../deploy/running.ts';
import { REPLIES } from './wording/replies.ts';

export interface Question {
  /** `select count(*) from orders: at least 20000`. */
  readonly name: string;
  /** The same as a sentence, for messages. It may be reworded; the name identifies the check in the ledger. */
  readonly claim: string;
  /** Must run before it is asked. */
  readonly services: readonly RunningService[];
  /** Names of the services and volumes that it looks at, as in the compose files or in the swarm. */
  readonly about: readonly string[];
  /** Whether it looks at files that the restore itself has put there: they are there, whether or not a service can use them. */
  readonly seesOnlyCopies?: boolean;
  /** Whether it only connects to a port, which shows nothing of the data. */
  readonly onlyConnects?: true;
  /** Entries of which only a part is there, if the answer may need another of their files. */
  readonly mayNeed?: readonly string[];
  ask(): Promise<Reply>;
  /** Asks the same of a stack without data, where that needs other words. Default: `ask`. */
  askWithoutData?(): Promise<Reply>;
}

export interface Reply {
  readonly holds: boolean;
  /** What was seen. Of the user's data, only the value that the expectation names. */
  readonly found: string;
  /** Set if there was no answer: `found` is the reason why the service does not run, or why it does not answer. */
  readonly missing?: 'service' | 'answer';
  /** Set if the drill itself could not ask: what would help. */
  readonly unasked?: string | undefined;
  /** Set if the service says that it has failed: its log may say why. */
  readonly isServerError?: true;
  /** Set if an empty table or folder would be as good an answer: the data is not needed for it. */
  readonly allowsNothing?: true;
}

export type Bounds = Partial<
  Pick<Extract<Expectation, { sql: string }>, 'at-least' | 'at-most' | 'equals' | 'not-older-than'>
>;

export interface Measured {
  /** Of the backup: `not-older-than` counts from it. */
  readonly backupAt: Date;
  /** By volume or folder, all files of a backup of which only a part is there. */
  readonly listed?: ReadonlyMap<string, Iterable<StoredFile>>;
  /** Directory of the drill file, where files and commands of `headers` are. Default: the working directory. */
  readonly base?: string | undefined;
}

/**
 * Returns whether 0 is a good answer, too, which is the number of rows in an emptied table. An expectation without a bound accepts any value: it
 * depends on the one that was found.
 */
export function allowsZero(bounds: Bounds, found: string): boolean {
  const { 'at-least': least, 'at-most': most, equals, 'not-older-than': age } = bounds;
  if (age !== undefined) return false;
  if (least === undefined && most === undefined && equals === undefined) return Number(found) === 0;
  return (least ?? 0) <= 0 && (most ?? 0) >= 0 && Number(equals ?? 0) === 0;
}

/** Compares one value. Without a bound, any value will do. @param value null for none */
export function compareValue(value: string | null, bounds: Bounds, { backupAt }: Measured): Reply {
  if (value === null) return { holds: false, found: REPLIES.noValue };
  const { 'at-least': least, 'at-most': most, equals, 'not-older-than': age } = bounds;
  const number = value.trim() === '' ? Number.NaN : Number(value);
  if ((least !== undefined || most !== undefined) && Number.isNaN(number))
    return { holds: false, found: REPLIES.notNumber };
  if ((least !== undefined && number < least) || (most !== undefined && number > most))
    return { holds: false, found: value };
  if (equals !== undefined && value !== String(equals) && !(typeof equals === 'number' && number === equals))
    return { holds: false, found: REPLIES.otherValue };
  if (age !== undefined) {
    const at = parseTime(value);
    if (at === undefined) return { holds: false, found: REPLIES.notTime };
    const seconds = (backupAt.getTime() - at.getTime()) / 1000;
    return { holds: seconds <= age, found: REPLIES.time(seconds) };
  }
  return { holds: true, found: least !== undefined || most !== undefined ? value : REPLIES.anyValue };
}

/** ISO text, or seconds or milliseconds since 1970. Without a time zone, it is UTC. */
function parseTime(value: string): Date | undefined {
  const text = value.trim();
  const number = Number(text);
  if (text !== '' && Number.isFinite(number)) return new Date(number < 1e11 ? number * 1000 : number);
  // Other orders, as in 01/02/2026, are ambiguous.
  if (!/^\d{4}-\d\d-\d\d/.test(text)) return undefined;
  const hasZone = /(Z|[+-]\d\d(:?\d\d)?)$/i.test(text) && text.includes(':');
  const at = new Date(hasZone || !text.includes(':') ? text : `${text.replace(' ', 'T')}Z`);
  return Number.isNaN(at.getTime()) ? undefined : at;
}
