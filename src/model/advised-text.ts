// For the two exact comparisons of rows and files, whose findings are texts without a code.
import { toMessage, wholeOf } from './finding.ts';

export const advised = (text: string, advice: string): string => wholeOf(toMessage({ text, advice }));
