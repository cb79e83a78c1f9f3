// Renders the pages: report.html of a drill, index.html of a run, and one for each kind of failure. A page contains everything it
// needs. Only pages with the table of results have a script, which filters it, and that of all runs, whose ages it computes; their policy
// allows no other.
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import mustache from 'mustache';
import type { EarlierResults } from './earlier-results.ts';
import { splitCode } from './view/code-spans.ts';
import { buildDrillView } from './view/drill/drill-view.ts';
import type { Accounting } from '../../model/accounting.ts';
import { buildAccountingView } from './view/run/accounting-view.ts';
import { buildFailureView } from './view/run/failures-view.ts';
import { buildRunView } from './view/run/run-view.ts';
import type { Approval } from '../../model/approval.ts';
import { buildApproval } from './view/approval-view.ts';
import { FORMATS } from './view/format.ts';
import type { FailureClass, Report, Run } from './schema.ts';

const FOLDER = path.join(import.meta.dirname, 'templates');

/** By file name without extension: `report` is report.mustache, `page` is page.css. */
const templates = Object.fromEntries(
  readdirSync(FOLDER, { recursive: true, encoding: 'utf8' })
    .filter((file) => /\.(mustache|css)$/.test(file))
    .map((file) => [path.parse(file).name, readFileSync(path.join(FOLDER, file), 'utf8')]),
);
const style = ['page', 'tables', 'first-screen', 'drawings', 'listing', 'media', 'plan']
  .map((name) => templates[name])
  .join('');

/** `{{#asTime}}seconds{{/asTime}}` in a template is the field `seconds` of what it shows there, as a time; `.` is the whole of it. */
const formats = Object.fromEntries(
  Object.entries<(value: never) => string>(FORMATS).map(([name, format]) => [
    name,
    function (this: never) {
      return (field: string) => mustache.escape(format(field === '.' ? this : this[field]));
    },
  ]),
);

/** `{{#asSentence}}reason{{/asSentence}}` is that field, with what is typed as code. */
function asSentence(this: Readonly<Record<string, string | undefined>>) {
  return (field: string) =>
    splitCode(this[field] ?? '')
      .map((part, index) =>
        index % 2 === 1 ? `<code>${mustache.escape(part)}</code>` : mustache.escape(part),
      )
      .join('');
}

/**
 * Renders a page with the head, the signs and the style that all pages share. Its content security policy names its script by its hash.
 * @param template its text
 */
export function renderPage(template: string, view: object): string {
  const source = template.replace('{{>filter}}', () => templates['filter'] ?? '');
  const script = /<script>([^]*)<\/script>/.exec(source)?.[1];
  const scriptHash = script && `sha256-${createHash('sha256').update(script).digest('base64')}`;
  return mustache.render(source, { ...formats, asSentence, ...view, style, scriptHash }, templates);
}

/** The same for XML 1.0: it has no way to write most control characters, and takes a line break in an attribute for a space. */
export const renderXml = (name: string, view: object): string =>
  mustache.render(templates[name] ?? '', view, undefined, {
    escape: (text) =>
      mustache
        .escape(String(text).toWellFormed())
        .replaceAll(/[\u0000-\u0008\u000b\u000c\u000e-\u001f\ufffe\uffff]/g, '\ufffd')
        .replaceAll(/[\t\n\r]/g, (space) => `&#${space.charCodeAt(0)};`),
  });

const render = (name: string, view: object): string => renderPage(templates[name] ?? '', view);

/**
 * @param approval what the page says about its evidence. Default: that there is none; null: nothing, since it is no result of a run
 * @param run its name; null if it has no page
 */
export const renderReport = (report: Report, approval?: Approval | null, run?: string | null): string =>
  render('report', {
    ...buildDrillView(report),
    approval: approval !== null && buildApproval(approval),
    run,
    hasRun: run !== null,
    hasHistory: approval !== null,
  });

/** What the pages of a run show beside its reports. */
export interface RunContext {
  /** As for `renderReport`. */
  readonly approval?: Approval | null | undefined;
  readonly accounting?: Accounting | undefined;
  /** Default none. */
  readonly earlier?: EarlierResults;
}

/** @param name of the run */
export const renderIndex = (
  run: Run,
  name: string,
  { approval, accounting, earlier = new Map() }: RunContext = {},
): string =>
  render('index', {
    ...buildRunView(run, name, earlier),
    accounting: accounting && buildAccountingView(accounting),
    approval: approval !== null && buildApproval(approval),
    hasHistory: approval !== null,
  });

/** @param name of the run */
export const renderFailure = (
  failure: FailureClass,
  run: Run,
  name: string,
  { approval, earlier = new Map() }: RunContext = {},
): string =>
  render('failure-class', {
    ...buildFailureView(failure, run, earlier),
    run: name,
    hasHistory: approval !== null,
  });
