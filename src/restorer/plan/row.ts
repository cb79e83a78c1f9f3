// One line of the plan that people read before they say yes.
import { DrillError } from '../../support/errors.ts';

export interface Row {
  /** `stop`: the restore refuses to begin. `note`: people should know it before they agree. */
  readonly state: 'ok' | 'note' | 'stop';
  readonly subject: string;
  readonly detail: string;
  /** What to do about it. */
  readonly fix?: string | undefined;
  /** The error behind a refusal, if it has a code of its own. */
  readonly cause?: DrillError;
}

const rowOf =
  (state: Row['state']) =>
  (subject: string, detail: string, fix?: string): Row => ({ state, subject, detail, fix });

export const ok = rowOf('ok');
export const note = rowOf('note');
export const stop = rowOf('stop');

export interface Section {
  readonly title: string;
  readonly rows: readonly Row[];
}

/** @param state what has become of the machines, as a sentence @throws DrillError `refused` */
export function requireNoStop(rows: readonly Row[], state: string): void {
  const [first, ...others] = rows.filter((row) => row.state === 'stop');
  if (!first) return;
  const more = others.length > 0 ? ` (and ${others.length} more)` : '';
  throw new DrillError(`restore refused: ${first.subject}: ${first.detail}${more}`, {
    code: 'refused',
    blame: 'usage',
    hint: `${state} ${first.fix ?? ''}`.trim(),
  });
}
