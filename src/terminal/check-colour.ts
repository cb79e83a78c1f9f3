// The terminal colours of results, which match those of the report pages.
import type { CheckResult } from '../model/check.ts';
import { type Sign, signOfCheck } from '../pipeline/report/view/verdict-view.ts';
import type { Palette } from './palette.ts';

export const colourOfTone = (tone: Sign['tone'], { green, red, yellow, dim }: Palette): Palette['dim'] =>
  ({ good: green, bad: red, open: yellow, neutral: dim })[tone];

export const colourOfCheck = (check: CheckResult, colours: Palette): Palette['dim'] =>
  colourOfTone(signOfCheck(check).tone, colours);
