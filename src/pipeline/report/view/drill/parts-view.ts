// What the page of a drill shows of a backup that is restored in parts.
import { describeEstimate, describeTooLarge, listNever, shareOf } from '../../../../drill/describe-part.ts';
import { RECENT_DAYS } from '../../../../model/part.ts';
import { formatShare, formatSize } from '../../../../support/size.ts';
import type { Report } from '../../schema.ts';
import { capitalize, cssPercent, formatInteger, formatObjective, NOT_MEASURED } from '../format.ts';

export const buildParts = ({ stored, objectives }: Report) =>
  (stored?.parts ?? []).map((fact) => {
    const tooLarge = describeTooLarge(fact);
    return {
      of: fact.of,
      days: RECENT_DAYS,
      share: formatShare(shareOf(fact)),
      length: cssPercent(shareOf(fact), 1),
      all: `${formatSize(fact.all.bytes)} in ${formatInteger(fact.all.files)} files`,
      tonight: fact.restored.files === 0 ? 'nothing' : formatSize(fact.restored.bytes),
      files: formatInteger(fact.restored.files),
      estimate: describeEstimate(fact) ?? NOT_MEASURED,
      rto: formatObjective(objectives.rtoSeconds),
      method: fact.estimate?.method,
      never: listNever(fact).join(', '),
      tooLarge: tooLarge && capitalize(tooLarge),
    };
  });
