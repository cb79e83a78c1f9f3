// The field `disaster`: the failures that a drill of a backup job causes.
import { z } from 'zod';
import { command, Duration, text, texts } from './field-types.ts';

export const FAILURE_NAMES = [
  'total-loss',
  'data-node-lost',
  'volume-removed',
  'power-cut',
  'manager-lost',
  'quorum-lost',
  'node-cut-off',
  'stack-removed',
  'backup-fails',
  'noticed-late',
] as const;
export type FailureName = (typeof FAILURE_NAMES)[number];

/** Any other text is refused later, with the names that apply to the application. */
const name = z.union([z.enum(['all', ...FAILURE_NAMES]), text]);

const Entry = z
  .strictObject({
    name: name.describe('of a built-in failure, or of your own accident'),
    in: text.optional().describe('the service in which the accident happens'),
    command: command
      .optional()
      .describe('causes the accident: a line for the shell of the service, or a list of arguments'),
    restore: texts.optional().describe('the restore targets that repair the accident'),
    symptom: text.optional().describe('for the recovery plan: how people recognise this failure'),
    skip: text.optional().describe('leaves this failure out, for this reason'),
    rto: Duration.optional().describe('default: the `rto` of the drill'),
    rpo: Duration.optional().describe('default: the `rpo` of the drill'),
  })
  .superRefine((entry, context) => {
    const refuse = (field: string, message: string): void =>
      context.addIssue({ code: 'custom', path: [field], message, input: {} });
    const missing = (['in', 'command', 'restore'] as const).filter((field) => entry[field] === undefined);
    if (missing.length === 3) return;
    for (const field of missing)
      refuse(field, 'this field is missing: an accident needs `in`, `command` and `restore`');
    if (!/^[a-z0-9][a-z0-9-]*$/.test(entry.name)) refuse('name', 'expected lower-case letters, digits and -');
  });

export interface Accident {
  readonly in: string;
  readonly command: string | readonly string[];
  readonly restore: string | readonly string[];
}

const DisasterEntry = z.union([name, Entry]);
export type DisasterEntry = z.infer<typeof DisasterEntry>;

export const Disasters = z.union([...DisasterEntry.options, z.array(DisasterEntry).min(1)]);
