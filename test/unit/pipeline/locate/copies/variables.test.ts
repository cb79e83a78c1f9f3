import { expect, test } from 'vitest';
import { differingVariables, isSameText } from '../../../../../src/pipeline/locate/copies/variables.ts';

test('finds no difference in a copy that Windows has saved', () => {
  const [here, copy] = [Buffer.from('KEY=Köln\n'), Buffer.from('\ufeffKEY=Köln\r\n', 'utf16le')];
  expect(isSameText(here, copy)).toBe(true);
  expect(differingVariables(here, copy)).toEqual([]);
});

test('tells values apart that differ only in bytes that are not UTF-8', () => {
  const saved = (value: string): Buffer => Buffer.from(`TZ=UTC\nKEY=${value}\n`, 'latin1');
  expect(isSameText(saved('ä'), saved('ä'))).toBe(true);
  expect(isSameText(saved('ä'), saved('ö'))).toBe(false);
  expect(differingVariables(saved('ä'), saved('ö'))).toEqual(['KEY']);
});
