// The kernel's table of sockets says on which ports something listens.
import { expect, test } from 'vitest';
import { readListeners } from '../../../../src/pipeline/deploy/listening.ts';

const line = (address: string, state = '0A'): string =>
  `   1: ${address} 00000000:0000 ${state} 00000000:00000000 00:00000000 0`;

test('reads addresses of both versions, and no connection', () => {
  const table = [
    '  sl  local_address rem_address   st',
    line('00000000:0050'),
    line('0B00007F:A1B2'),
    line('020012AC:1F90'),
    line('020012AC:0BB8', '01'),
    line('00000000000000000000000000000000:0BB8'),
    line('00000000000000000000000001000000:0019'),
    line('0000000000000000FFFF00000100007F:1F45'),
  ];
  expect(
    readListeners(table.join('\n')).map(
      ({ address, port, isLocal }) => `${address} ${port}${isLocal ? ' local' : ''}`,
    ),
  ).toEqual([
    '127.0.0.1 80',
    '127.0.0.11 41394 local',
    '172.18.0.2 8080',
    '127.0.0.1 3000',
    '0000:0000:0000:0000:0000:0000:0000:0001 25 local',
    '127.0.0.1 8005 local',
  ]);
});
