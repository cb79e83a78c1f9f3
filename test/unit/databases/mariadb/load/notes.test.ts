// What a dump says of itself while it passes, in pieces of any size.
import { expect, test } from 'vitest';
import { DumpNotes } from '../../../../../src/databases/mariadb/load/notes.ts';

const BEGIN =
  '-- MariaDB dump 10.19\n/*!40101 SET @OLD_CHARACTER_SET_CLIENT=@@CHARACTER_SET_CLIENT */;\n/*!40101 SET NAMES utf8 */;\n';
const END =
  '/*!40101 SET CHARACTER_SET_CLIENT=@OLD_CHARACTER_SET_CLIENT */;\n-- Dump completed on 2026-12-20\n';
const ROWS = `INSERT INTO a VALUES ('${'x'.repeat(5000)}');\n`;

async function read(dump: string, bytes = 7) {
  const all = Buffer.from(dump);
  const notes = new DumpNotes(all.subarray(0, 1024));
  const pieces = (async function* () {
    for (let at = 0; at < all.length; at += bytes) yield all.subarray(at, at + bytes);
  })();
  const passed: Buffer[] = [];
  for await (const piece of notes.watch(pieces)) passed.push(piece);
  expect(String(Buffer.concat(passed))).toBe(dump);
  return notes;
}

test.for([1, 2, 13, 10_000])('knows whether a dump has its end, in pieces of %i bytes', async (bytes) => {
  expect(await read(BEGIN + ROWS + END, bytes)).toMatchObject({ isCutOff: false, isKnownComplete: true });
  expect(await read(BEGIN + ROWS, bytes)).toMatchObject({ isCutOff: true, isKnownComplete: false });
  const two = BEGIN + ROWS + BEGIN + ROWS + END;
  expect(await read(two, bytes)).toMatchObject({ isCutOff: true, isKnownComplete: false });
  expect(await read(ROWS, bytes)).toMatchObject({ isCutOff: false, isKnownComplete: false });
});

test('knows no end of rows that a script added after the dump', async () => {
  expect(await read(BEGIN + ROWS + END + ROWS)).toMatchObject({ isCutOff: false, isKnownComplete: false });
  expect(await read(BEGIN + ROWS + END + BEGIN + ROWS + END)).toMatchObject({ isKnownComplete: true });
});

test('takes what is in the rows of another program for text', async () => {
  const text = `CREATE TABLE a (b text);\nINSERT INTO a VALUES ('${BEGIN}mysqldump: Got error');\n`;
  expect(await read(text)).toMatchObject({ isCutOff: false, message: undefined });
});

test('finds the message of the program that wrote it, and the character sets of the rows', async () => {
  const message = "mysqldump: Got error: 1146: Table 'a.b' doesn't exist when using LOCK TABLES";
  const notes = await read(`${BEGIN}USE \`a\`\`b\`;\n${ROWS}${message}\n`);
  expect(notes.databases).toContain('a`b');
  expect(notes.message).toBe(message);
  expect([...notes.characterSets]).toEqual(['utf8']);
});

const SAVE = '/*!40014 SET @OLD_UNIQUE_CHECKS=@@UNIQUE_CHECKS, UNIQUE_CHECKS=0 */;\n';
const RESTORE = '/*!40014 SET UNIQUE_CHECKS=IFNULL(@OLD_UNIQUE_CHECKS, 1) */;\n';

test.for([
  ['Adminer', '-- Adminer 4.8.1 MySQL 8.0.36 dump\n\nSET NAMES utf8;\n', '\n-- 2026-12-20 03:04:05\n'],
  [
    'Navicat',
    '/*\n Navicat Premium Data Transfer\n*/\n\nSET FOREIGN_KEY_CHECKS = 0;\n',
    'SET FOREIGN_KEY_CHECKS = 1;\n',
  ],
  ['SQLyog', `/*\r\nSQLyog Community\r\n*/\r\n${SAVE}`, RESTORE],
  ['Sequel Ace', `# Sequel Ace SQL dump\n#\n${SAVE}`, RESTORE],
  ['Workbench', `CREATE DATABASE  IF NOT EXISTS a;\nUSE a;\n${BEGIN}`, END],
  ['mysqldump 5.0', `-- MySQL dump 10.10\n${SAVE}`, RESTORE],
] as const)('knows the end of an export of %s', async ([, begin, end]) => {
  expect(await read(begin + ROWS + end)).toMatchObject({ isCutOff: false, isKnownComplete: true });
  expect(await read(begin + ROWS)).toMatchObject({ isCutOff: true, isKnownComplete: false });
});

test.for([
  ['Navicat 11', '/*\nNavicat MySQL Data Transfer\n*/\nSET FOREIGN_KEY_CHECKS=0;\n'],
  ['phpMyAdmin 3.2', `-- phpMyAdmin SQL Dump\n-- version 3.2.4\n${SAVE}`],
] as const)('expects no end of %s', async ([, begin]) => {
  expect(await read(begin + ROWS)).toMatchObject({ isCutOff: false, isKnownComplete: false });
});

test('judges the dump, and not a script around it', async () => {
  const [before, after] = ['SET @OLD_AUTOCOMMIT=@@AUTOCOMMIT;\n', 'SET AUTOCOMMIT=@OLD_AUTOCOMMIT;\n'];
  expect(await read(`${before}${BEGIN}${ROWS}${END}COMMIT;\n`)).toMatchObject({ isCutOff: false });
  const withoutComments = BEGIN.replace(/^--.*\n/, '');
  expect(await read(before + withoutComments + ROWS + after)).toMatchObject({ isCutOff: true });
});
