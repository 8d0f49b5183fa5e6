// A path stays one argument in the service file of each system.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { serviceOf } from './desktop.ts';

const words = ['/opt/my node/node', '/home/a&b/100% <$HOME>/offshore', 'folder', 'run'];
const contentOf = (platform: NodeJS.Platform) =>
  serviceOf(words, { HOME: '/home/a', XDG_STATE_HOME: '/s %h' }, platform).content;

test('systemd expands neither specifiers nor variables in a path', () => {
  assert.match(
    String(contentOf('linux')),
    '\nExecStart="/opt/my node/node" "/home/a&b/100%% <$$HOME>/offshore" "folder" "run"\n',
  );
  assert.match(String(contentOf('linux')), '\nEnvironment="XDG_STATE_HOME=/s %%h"\n');
});

test('launchd and the Task Scheduler get it as text', () => {
  assert.match(String(contentOf('darwin')), '<string>/home/a&amp;b/100% &lt;$HOME&gt;/offshore</string>');
  assert.match(
    contentOf('win32').toString('utf16le'),
    '--headless "/opt/my node/node" "/home/a&amp;b/100% &lt;$HOME&gt;/offshore" "folder"',
  );
});

test.run();
