// The format of evidence.yml: what people state about the drills, and no program can know. docs/evidence.schema.json is generated
// from it. Keys are as in the file, also in plan.json.
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { z } from 'zod';
import { TAGS } from '../../../drill/tags.ts';
import { OBJECT_KINDS } from '../../../model/object-kind.ts';
import { usage } from '../../../support/errors.ts';
import { readTextSync } from '../../../support/read-text.ts';
import { DURATION, INTERVAL } from './duration.ts';
import { parsePublicKey, type PublicKey } from './keys.ts';

const text = z.string().min(1);
const date = z.iso.date({ error: 'expected a date like 2027-06-01' }).describe('e.g. 2027-06-01');
const LIKE = 'expected a duration like 26h, 7d or 4w';
const interval = z.string({ error: LIKE }).regex(INTERVAL, LIKE).describe('e.g. 26h, 7d, 4w');
const duration = z.string({ error: LIKE }).regex(DURATION, LIKE).describe('e.g. 26h, 7d, 4w');

const Person = z.strictObject({
  name: text,
  key: text.describe('id of the key with which they sign, or the file of its public part'),
  from: date.optional().describe('first day on which the key signs'),
  until: date.optional().describe('last day on which the key signs'),
});
type Person = z.infer<typeof Person>;

const Control = z.strictObject({
  framework: text.describe('e.g. SOC 2'),
  id: text.describe('e.g. A1.3'),
  'evidence-for': text.optional(),
  'not-evidence-for': text.optional().describe('what the control asks for but a drill does not show'),
});

const Frequency = z.union([
  z.strictObject({ tag: z.enum(TAGS), every: interval }),
  z.strictObject({ drill: text, every: interval }),
]);
export type Frequency = z.infer<typeof Frequency>;

const OverTime = {
  'rta-p95-seconds': z.number().positive().optional().describe('95th percentile of the recovery time (RTA)'),
  'rpa-p95-seconds': z
    .number()
    .positive()
    .optional()
    .describe('95th percentile of the data loss window (RPA)'),
  'of-last': z.int().min(1).optional().describe('of how many recoveries (default: 20)'),
};
const ObjectiveOverTime = z.union([
  z.strictObject({ tag: z.enum(TAGS), ...OverTime }),
  z.strictObject({ drill: text, ...OverTime }),
]);

const OBJECTS = `invalid option: expected one of ${OBJECT_KINDS.join(', ')}, or one thing of a stored backup, like volume cache`;

const Exclusion = z.strictObject({
  object: z
    .union([z.enum(OBJECT_KINDS), z.string().regex(/^(volume|database|secret|config) \S/, OBJECTS)])
    .describe('a kind of object, or a part of a stored backup, as the report’s table of coverage names it'),
  reason: text,
  'accepted-by': text,
  until: date.describe('last day on which the exclusion holds'),
});
export type Exclusion = z.infer<typeof Exclusion>;

const Pause = z
  .strictObject({
    drill: text.optional().describe('name of the drill (default: all drills)'),
    from: date.describe('first day without a recovery, UTC'),
    until: date.optional().describe('last day, UTC; without it, the drill is retired'),
    reason: text,
    'accepted-by': text,
  })
  .refine(({ drill, until }) => drill !== undefined || until !== undefined, {
    error: 'a pause of all drills needs `until`',
  })
  .refine(({ from, until = from }) => from <= until, { error: '`until` is before `from`' });

export const EvidenceFacts = z.strictObject({
  system: text.optional().describe('what is drilled'),
  owner: text.optional(),
  policy: z
    .strictObject({
      document: text,
      url: z.url({ error: 'expected an address like https://wiki.example/bcp-7' }).optional(),
    })
    .optional(),
  controls: z.array(Control).optional().describe('controls that the drills are evidence for'),
  frequency: z.array(Frequency).optional().describe('how often drills have to recover'),
  pauses: z
    .array(Pause)
    .optional()
    .describe('times in which drills need not recover, planned or explained afterwards'),
  'objectives-source': text.optional().describe('where the objectives come from, e.g. an impact analysis'),
  'objectives-over-time': z
    .array(ObjectiveOverTime)
    .optional()
    .describe('what 19 of 20 recoveries of a drill have to meet'),
  people: z
    .strictObject({
      operators: z.array(Person).optional(),
      approvers: z.array(Person).optional(),
      reviewers: z.array(Person).optional(),
    })
    .optional(),
  exclusions: z.array(Exclusion).optional().describe('kinds of object that no check has to cover'),
  environment: text.optional().describe('how the lab differs from production'),
  'test-data': text.optional().describe('where the data of the drills comes from, and how it is handled'),
  retention: z.strictObject({ keep: duration }).optional().describe('how long evidence is kept'),
  'time-stamp': z
    .strictObject({
      url: z
        .url({ protocol: /^https?$/, error: 'expected an address like https://freetsa.org/tsr' })
        .describe('of a time-stamp authority that speaks RFC 3161'),
      chain: text.optional().describe('file with its certificates (PEM), relative to this file'),
    })
    .optional(),
  notify: z.array(z.unknown()).optional().describe('who is informed of a run'),
});
export type EvidenceFacts = z.infer<typeof EvidenceFacts>;
export type People = NonNullable<EvidenceFacts['people']>;

/** Returns when a key may sign, if `at` is outside of that time; null if it may, or is not listed. @param at UTC */
export function findOtherTime(people: People, id: string, at: string): string | null {
  const own = everyone(people).filter(({ key }) => key === id);
  if (own.length === 0 || own.some((person) => maySign(person, at))) return null;
  return own.map(({ from, until }) => `${from ?? 'the first day'} to ${until ?? 'today'}`).join(', ');
}

export const everyone = ({ operators = [], approvers = [], reviewers = [] }: People): Person[] => [
  ...reviewers,
  ...approvers,
  ...operators,
];

/** Returns whether a person's key may sign on the day of `at`, UTC. */
export const maySign = ({ from = '', until = '9999' }: Person, at: string): boolean =>
  from <= at.slice(0, 10) && at.slice(0, 10) <= until;

/**
 * Replaces the files of people's keys by the ids of the keys.
 * @param directory to which the files are relative
 * @throws DrillError `usage` for a file that is missing, or has no public key
 */
export function resolveKeys(people: People, directory: string) {
  const keys: PublicKey[] = [];
  const toId = (key: string): string => {
    // People also copy ids in capitals.
    if (/^[0-9a-f]{64}$/i.test(key)) return key.toLowerCase();
    const path = resolve(directory, key);
    if (!existsSync(path))
      throw usage(
        `evidence.yml: the public key file "${key}" does not exist`,
        'In evidence.yml, write the path of the public key file, relative to evidence.yml. Or write the whole key id that `swarm-drill keys show <file>` prints.',
      );
    const found = parsePublicKey(readTextSync(path), key);
    keys.push(found);
    return found.id;
  };
  const roles = Object.entries(people).map(([role, persons]) => [
    role,
    persons?.map((person) => ({ ...person, key: toId(person.key) })),
  ]);
  return { people: Object.fromEntries(roles) as People, keys };
}
