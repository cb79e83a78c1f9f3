// What the owner has stated in evidence.yml, for the head of both auditor's pages.
import type { Frequency } from '../format/facts.ts';
import type { EvidencePredicate } from '../format/predicate.ts';
import { toList } from './lists.ts';

const USUAL_CONTROLS =
  'None is stated. Restore tests are commonly evidence for SOC 2 A1.3 and ISO 27001 A.8.13';

export const describeRule = (rule: Frequency): string =>
  `${'tag' in rule ? `tag ${rule.tag}` : rule.drill} every ${rule.every}`;

export const listIdentity = ({ system, owner, policy, controls, frequency }: EvidencePredicate['identity']) =>
  toList({
    System: system,
    Owner: owner,
    Policy: policy && [policy.document, policy.url].filter(Boolean).join(', '),
    Controls: controls.map(describeControl).join('. ') || USUAL_CONTROLS,
    Frequency: frequency.map(describeFrequency).join(', ') || undefined,
  });

const describeFrequency = (rule: Frequency): string =>
  `${'tag' in rule ? `all ${rule.tag} drills` : rule.drill} at least every ${rule.every}`;

function describeControl(control: EvidencePredicate['identity']['controls'][number]): string {
  const { framework, id, 'evidence-for': shows, 'not-evidence-for': leaves } = control;
  const scope = [shows && `evidence for: ${shows}`, leaves && `not evidence for: ${leaves}`].filter(Boolean);
  return `${framework} ${id}${scope.length > 0 ? ` (${scope.join('; ')})` : ''}`;
}
