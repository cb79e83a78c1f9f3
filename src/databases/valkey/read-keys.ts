// Hashes the keys and values of a Valkey or Redis server inside the server, so that no data leaves it.
import { DrillError, finding } from '../../support/errors.ts';
import { retryWhile } from '../../support/poll.ts';
import { asSettings } from '../../support/program/typed-command.ts';
import type { Database, KeyDigests } from '../database.ts';
import { execProgram } from './client.ts';

/** `is_own` mirrors DRILL_WRITE. DUMP is no alternative: the encoding of a value changes when it is loaded. */
const SCRIPT = `
local prefixes, lines = cjson.decode(ARGV[1]), {'keys'}
local READ = {string = {'MGET'}, list = {'LRANGE', 0, -1}, set = {'SMEMBERS'}, hash = {'HGETALL'},
  zset = {'ZRANGE', 0, -1, 'WITHSCORES'}, stream = {'XRANGE', '-', '+'}}
local function is_own(text)
  for _, word in ipairs({'first%-response', 'continuous'}) do
    if text:find(word .. '%-' .. ('%d'):rep(13)) then return true end
  end
  for _, word in ipairs({'early', 'before', 'late', 'after'}) do
    if text:find(word .. '%-' .. ('%x'):rep(16)) then return true end
  end
end
local function is_compared(key)
  for _, prefix in ipairs(prefixes) do
    if key:sub(1, #prefix) == prefix then return false end
  end
  return not is_own(key) and redis.call('PTTL', key) == -1
end
local function digest(key)
  local kind = redis.call('TYPE', key).ok
  local read, items = READ[kind], {}
  local reply = read and redis.call(read[1], key, unpack(read, 2)) or {}
  local step = (kind == 'hash' or kind == 'zset') and 2 or 1
  for at = 1, #reply, step do
    local item = cjson.encode({unpack(reply, at, at + step - 1)})
    if not is_own(item) then items[#items + 1] = redis.sha1hex(item) end
  end
  if kind == 'set' or kind == 'hash' then table.sort(items) end
  return redis.sha1hex(kind .. table.concat(items))
end
for db in redis.call('INFO', 'keyspace'):gmatch('db(%d+):') do
  redis.call('SELECT', db)
  for _, key in ipairs(redis.call('KEYS', '*')) do
    if is_compared(key) then lines[#lines + 1] = redis.sha1hex(db .. ' ' .. key) .. ' ' .. digest(key) end
  end
end
return lines`;

/** The server's own client, which the words of a command follow. */
export const CLIENT = [
  'sh',
  '-c',
  `set -- -p "$REDIS_SERVER_PORT" "$@"; ${execProgram('cli')}`,
  'sh',
  '--raw',
];
const LOADING = 'still-loading';

export const readKeys: NonNullable<Database['readKeys']> = ({ swarm, service }, login, leaveOut) => {
  const read = async (): Promise<KeyDigests> => {
    const options = { env: asSettings(login), input: JSON.stringify(leaveOut) };
    const printed = await swarm.execInTask(service, [...CLIENT, '-x', 'EVAL', SCRIPT, '0'], options);
    const [first = '', ...lines] = printed.trimEnd().split('\n');
    if (first === 'keys') return new Map(lines.map((line) => line.split(' ') as [string, string]));
    // The rest of an error may quote a key.
    const [error] = first.split(' ');
    throw finding(`the server refused EVAL (${error})`, { code: error === 'LOADING' ? LOADING : 'refused' });
  };
  return retryWhile(
    `${service} to load its data`,
    read,
    (error) => error instanceof DrillError && error.code === LOADING,
  );
};
