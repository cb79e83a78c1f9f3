import { expect, test } from 'vitest';
import { renderPage } from '../../../../src/pipeline/report/html.ts';

const markCode = (text: string): string => renderPage('{{#asSentence}}text{{/asSentence}}', { text });

test('what is typed becomes code', () => {
  expect(markCode('a target in `restore`: add `a: { b }`.')).toBe(
    'a target in <code>restore</code>: add <code>a: { b }</code>.',
  );
});

test('text stays text, inside and outside', () => {
  expect(markCode('<b> `<i>` &')).toBe('&lt;b&gt; <code>&lt;i&gt;</code> &amp;');
});

test.each(['line 4: `echo `date` x` ended', 'select 1 from `shop`.`orders`', 'one ` alone'])(
  'keeps the backticks of %s',
  (text) => expect(markCode(text)).toBe(text.replaceAll('`', '&#x60;')),
);
