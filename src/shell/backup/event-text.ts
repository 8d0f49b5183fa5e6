// Describes the results of a backup runner.

import type { RunnerEvent } from '../../backup/runner.ts';
import { unreachable } from '../../base/assert.ts';
import { countText, listText, sizeText } from '../../base/human-format.ts';
import { riskTexts, unreadableText } from '../../model/backup.ts';

export function runnerEventLines(event: RunnerEvent): readonly string[] {
  return describeEvent(event).map((text) => `${event.target}: ${text}`);
}

function describeEvent(event: RunnerEvent): readonly string[] {
  switch (event.type) {
    case 'backup-round': {
      const { outcome, point, uploadedBytes, missingBytes } = event;
      if (outcome === 'unchanged') return [`nothing has changed since point ${point}`];
      if (outcome === 'complete') return [`point ${point} is complete, ${sizeText(uploadedBytes)} uploaded`];
      return [
        `point ${point} is incomplete. ${outcome === 'unreadable' ? unreadableText(missingBytes) : `The next round uploads the remaining ${sizeText(missingBytes)}`}`,
      ];
    }
    case 'backup-verified': {
      const { points, packs, readBytes, damagedObjects, unindexedPacks, damagedPoints, lockProblem } = event;
      const lost = `data is missing from ${damagedPoints.length === 1 ? 'point' : 'points'} ${listText(damagedPoints.map(String))}`;
      return [
        ...damagedObjects.map((name) => `found ${name} missing or damaged`),
        ...(unindexedPacks === 0 ? [] : [`found ${countText(unindexedPacks, 'pack')} missing from the index`]),
        ...(lockProblem === undefined ? [] : [`${lockProblem}. ${riskTexts.unlocked}`]),
        `verified ${countText(points, 'point')} in ${countText(packs, 'pack')}${readBytes === 0 ? '' : `, ${sizeText(readBytes)} read`}: ${damagedPoints.length > 0 ? lost : 'no data is lost'}`,
      ];
    }
    case 'backup-pruned': {
      const later = event.retiredBytes === 0 ? '' : `. Another ${sizeText(event.retiredBytes)} can be freed in a day`;
      return [`removed ${countText(event.forgottenPoints, 'point')}, freed ${sizeText(event.freedBytes)}${later}`];
    }
    case 'backup-same-disk':
      return [riskTexts['same-disk']];
    case 'backup-failed':
      return [event.message];
    default:
      return unreachable(event);
  }
}
