// The value types that several fields of a drill file share.
import { z } from 'zod';
import type { Seconds } from '../../support/clock.ts';
import { parseDuration } from '../../support/duration.ts';

export const text = z.string().trim().min(1);
export const texts = z.union([text, z.array(text).min(1)]);
/** A line for a shell, or a program with its arguments, which may be empty or begin with a space. */
export const command = z.union([text, z.array(z.string()).min(1)]);

export const Duration = z
  .union([z.number().positive(), text])
  .transform((value, context): Seconds => {
    const parsed = typeof value === 'number' ? (value as Seconds) : parseDuration(value);
    if (parsed !== undefined && parsed > 0) return parsed;
    context.addIssue({ code: 'custom', message: 'expected a time like 26h, 90m or 2d' });
    return z.NEVER;
  })
  .describe('a time like 26h, 90m or 2d; a number is seconds');

export const Value = z
  .union([
    z.strictObject({ command: text.describe('prints the value; runs on this machine, as typed') }),
    z.strictObject({ file: text }),
    z.strictObject({ env: text.describe('name of a variable') }),
  ])
  .describe('where the value is: it is never written into the drill file');

/** For a secret or config. */
export const ValueOrLiteral = z.union([
  ...Value.options,
  z.strictObject({ value: z.string().min(1).describe("a test value; never write production's here") }),
]);

export const typed = z.union([z.string(), z.number(), z.boolean()]).transform(String);

export const Packages = z
  .array(text.regex(/^[a-z0-9][a-z0-9+.-]+$/, 'expected the name of a Debian package'))
  .optional()
  .describe('Debian packages that the manager needs besides the usual ones');

export const Placed = z
  .record(text.regex(/^\//, 'expected an absolute path'), z.union([text, Value]))
  .default({});
