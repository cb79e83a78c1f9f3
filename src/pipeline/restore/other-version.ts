// A server that the drill has chosen without knowing production's version: what it refuses may be no fault of the dump.
import { IN_PLACE_OF } from '../../databases/alone.ts';
import { type Loaded, withWarning } from '../../databases/dumps.ts';
import { adviceOf } from '../../model/finding.ts';
import type { ServiceFacts } from '../../project/compose/facts.ts';
import { DrillError, labFailure } from '../../support/errors.ts';
import { found } from './wording/dumps.ts';

/** The codes of a server's own refusal. */
const REFUSED = ['dump-failed', 'mariadb-failed'];
/** No version loads such a dump. */
const IS_FAULTY = /ends too early|at end of input|unterminated|near '' at|has only rows/;

/** Says which version was used. @throws DrillError a failure of the lab in place of a refusal that the version may have caused */
export async function inOtherVersion(
  { image, labels }: ServiceFacts,
  load: () => Promise<Loaded>,
): Promise<Loaded> {
  const stated = labels[IN_PLACE_OF];
  if (stated === undefined) return load();
  const doubt = found('dump-loaded-into-other-version', { image, ...(stated !== 'unknown' && { stated }) });
  try {
    return withWarning(await load(), doubt);
  } catch (error) {
    if (!(error instanceof DrillError) || error.blame !== 'finding') throw error;
    const { code, message, output = '', isOwnOutput } = error;
    if (!REFUSED.includes(code) || IS_FAULTY.test(message)) throw error;
    const hint = `${adviceOf(doubt)}.`;
    throw labFailure(`${message}; possible cause: ${doubt.text}`, { code, output, isOwnOutput, hint });
  }
}
