// What a user reads when an image does not reach a node.
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import { type LoadRunner, loadAll } from '../../../../src/lab/named/load.ts';
import { labFailure } from '../../../../src/support/errors.ts';
import { streamProgram } from '../../../../src/support/program/command.ts';

const run: LoadRunner = ([program = '', ...args], input) =>
  text(streamProgram(program, args, input && { input }));

test('says why the image could not be read, instead of how the loading program ended', async () => {
  const failure = labFailure('a layer is missing', { code: 'image-save', hint: 'Copy it.' });
  async function* read(): AsyncGenerator<string> {
    yield 'the start of a tar';
    throw failure;
  }
  const load = {
    images: [{ reference: 'web:1' }],
    argv: ['sh', '-c', 'cat; false'],
    open: async () => Readable.from(read()),
  };
  await expect(loadAll([load], run)).rejects.toBe(failure);
  await expect(loadAll([{ ...load, open: async () => Readable.from(['a tar']) }], run)).rejects.toMatchObject(
    { code: 'image-load' },
  );
});
