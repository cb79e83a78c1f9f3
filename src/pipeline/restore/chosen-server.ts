// The server of a dump alone is the drill's own choice. What it lacks, or refuses in another version, is no fault of the dump.
import { IN_PLACE_OF } from '../../databases/alone.ts';
import { databaseOf } from '../../databases/recognise.ts';
import { adviceOf, type Finding } from '../../model/finding.ts';
import type { ServiceFacts } from '../../project/compose/facts.ts';
import { type DrillError, isFinding, labFailure } from '../../support/errors.ts';
import { hasNoServer } from '../../support/own-question.ts';
import { found } from './wording/dumps.ts';

export const USE_OTHER_IMAGE =
  'This error says nothing about the dump. Pass another image of the server with --image, or set `image` in the restore target.';

/** Says which image runs in place of the one that the dump needs; undefined if that one runs. */
export function otherVersionOf({ image, labels }: ServiceFacts): Finding | undefined {
  const stated = labels[IN_PLACE_OF];
  if (stated === undefined) return undefined;
  return found('dump-loaded-into-other-version', { image, ...(stated !== 'unknown' && { stated }) });
}

/** Returns a failure of the lab in place of a finding that the server may have caused. A truncated dump is not `refused`, and stays one. */
export function blameChosenServer(error: unknown, service: ServiceFacts): unknown {
  if (!isFinding(error)) return error;
  const { code, message, output = '', isOwnOutput } = error;
  if (hasNoServer(error))
    return labFailure(`the server of ${service.image} stopped: ${message}`, {
      code,
      output,
      isOwnOutput,
      hint: USE_OTHER_IMAGE,
    });
  if (!error.refused) return error;
  const lacking = explainLacking(error, service);
  const doubt = otherVersionOf(service);
  if (lacking || !doubt) return lacking ?? error;
  const hint = `${adviceOf(doubt)}.`;
  return labFailure(`${message}; possible cause: ${doubt.text}`, { code, output, isOwnOutput, hint });
}

function explainLacking({ message, output = '' }: DrillError, service: ServiceFacts): DrillError | undefined {
  const { image } = service;
  const errors = [message.replace(/^service \S+: /, ''), ...output.split('\n')];
  const { cause, advice } = databaseOf(service)?.alone?.findLacking?.(errors, image) ?? {};
  if (!cause) return undefined;
  const doubt =
    'extensions' in cause
      ? found('dump-needs-extension', { image, ...cause })
      : found('dump-needs-other-server', { image, ...cause });
  return labFailure(doubt.text, { code: doubt.code, hint: advice, findings: [doubt] });
}
