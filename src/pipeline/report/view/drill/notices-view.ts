// What needs the reader's attention: failures, warnings, and what was not checked, each with the next command if there is one.
import { describeShare } from '../../../../drill/describe-part.ts';
import { describeUntested } from '../../../../support/engine-version.ts';
import { adviceOf } from '../../../../model/finding.ts';
import { type CheckResult, isOfKind } from '../../../../model/check.ts';
import { isNotApplicable, isOfLab, isUnresolved } from '../../check-status.ts';
import { usesFixtures } from '../../fixtures.ts';
import type { Report } from '../../schema.ts';
import { capitalize } from '../format.ts';
import { isAboutProduction } from './findings-view.ts';
import { listJobErrors } from './job-output-view.ts';
import { detailAfter, isNamedByUser, listDoubts, listFaults, listRemarks, type Problem } from './problems.ts';
import { buildProduction } from './production-view.ts';
import { refusalsOf } from './restore-view.ts';

export interface Notice {
  readonly text: string;
  /** What to do, with commands in backticks. */
  readonly next?: string | undefined;
}

function toNotice(problem: Problem): Notice {
  const { text, accept } = problem;
  const advice = adviceOf(problem);
  if (accept === undefined) return { text, next: advice };
  return { text, next: advice ? `${advice}: \`${accept}\`` : `If that is intended, run \`${accept}\`` };
}

/** A comparison says what is missing, so it comes before the expectation that fails because of it. */
export function listFailures(report: Report): Notice[] {
  const rankOf = (check: CheckResult): number => (isAboutProduction(check) ? 0 : check.comparison ? 1 : 2);
  return report.checks
    .filter(({ result }) => result === 'fail')
    .sort((a, b) => rankOf(a) - rankOf(b))
    .flatMap((check) => {
      const faults = listFaults(check, report);
      return faults.length > 0 ? faults.map(toNotice) : [toNotice(detailAfter(`${check.name}: `, check))];
    });
}

export const listJobNotices = (report: Report): Notice[] =>
  listJobErrors(report).flatMap(({ lead, errors }) =>
    errors.map((error, index) => ({
      text: `${index === 0 ? capitalize(lead) : 'It also printed'}: \`${error.replaceAll('`', "'")}\``,
    })),
  );

function asQuestion(check: CheckResult): string {
  const { name, subject } = check;
  if (isNamedByUser(check)) return name;
  const prefix = `${subject}: `;
  return name.startsWith(prefix) ? `Whether ${name.slice(prefix.length)} (${subject})` : `Whether ${name}`;
}

function noticesOf(check: CheckResult): Notice[] {
  const { findings = [], detail } = check;
  const doubts = listDoubts(check);
  if (doubts.length > 0) return doubts.map(toNotice);
  const isWarning = findings.some(({ is, text }) => is === 'remark' && text === detail);
  const lead = `${asQuestion(check)}: `;
  return [toNotice(isWarning ? { text: `${lead}see the warning` } : detailAfter(lead, check))];
}

/** The required checks that keep the drill from a verdict. */
export const listUnproven = ({ checks }: Report): Notice[] =>
  checks.filter((check) => isUnresolved(check) && check.required).flatMap(noticesOf);

export const listRefusals = (report: Report): Notice[] =>
  refusalsOf(report).map(({ subject, detail, fix }) => ({
    text: `A real restore would refuse to start. ${subject}: ${detail}`,
    next: fix,
  }));

export function listWarnings(report: Report): Notice[] {
  const { checks, untestedEngines = [] } = report;
  return [
    ...untestedEngines.map((version) => ({
      text: describeUntested(version),
      next: 'If the drill does not recover, compare it with a run on a tested version',
    })),
    ...listRefusals(report),
    ...checks
      .flatMap(({ comparison }) => comparison?.changes ?? [])
      .filter(({ isHalved }) => isHalved)
      .map(({ text }) => ({
        text,
        next: "Compare it with production: the earlier backups can't tell whether that is usual",
      })),
    ...listRemarks(checks).map(toNotice),
    ...(buildProduction(report)?.images ?? []).map(({ text, advice }) => ({ text, next: advice })),
  ];
}

export function listUnchecked(report: Report): Notice[] {
  const { checks, coverage, stored, job } = report;
  const notTested = job?.disaster?.notTested;
  const uncovered = coverage.filter(({ checkedBy, count }) => checkedBy.length === 0 && count !== 0);
  const own = checks.filter((check) => !isOfLab(check));
  return [
    ...(notTested === undefined ? [] : [{ text: notTested }]),
    ...(stored?.hasNoApplication ? [NO_APPLICATION] : []),
    ...describeBasisGap(report),
    ...(stored?.parts ?? []).map((part) => ({
      text: `Only a part of ${part.of} was restored: ${describeShare(part)}`,
    })),
    ...own.filter((check) => isUnresolved(check) && !check.required).flatMap(noticesOf),
    ...(stored
      ? uncovered.map(({ object, reason }) => ({ text: `${object}: ${reason}` }))
      : [{ text: `No check compared: ${uncovered.map(({ object }) => object).join(', ')}` }].slice(
          0,
          uncovered.length,
        )),
    ...own
      .filter((check) => isOfKind(check, 'needs-data'))
      .flatMap(({ excluded }) => excluded)
      .map(({ what }) => ({ text: `${what}, so it says nothing about the backup` })),
    ...own.filter(isNotApplicable).flatMap(noticesOf),
  ];
}

const NO_APPLICATION: Notice = {
  text: 'Whether an application works with this data',
  next: 'To test that too, run `swarm-drill init <compose file> --from <backup>`',
};

function describeBasisGap(report: Report): Notice[] {
  const { basis, production } = report;
  if (usesFixtures(report))
    return [
      {
        text: "Production's backups: this drill uses fixtures",
        next: 'To test a stored backup, run `swarm-drill init <compose file> --from <backup>`',
      },
    ];
  if (basis?.comparedWith === 'production')
    return basis.except?.length ? [{ text: `Not compared with production: ${basis.except.join(', ')}` }] : [];
  const { command, note } = production?.advice ?? {};
  return [
    {
      text: 'Whether the backup has everything that production had',
      next: command && `Run \`${command}\` before each backup. ${note}`,
    },
  ];
}
