// Sets a policy, lists and declares queues, and downloads a message with the generated client. Arguments: URL QUEUE
import {Configuration, PoliciesApi, QueuesApi} from './index';

declare const process: {argv: string[]};

async function main(basePath: string, name: string) {
  const configuration = new Configuration({basePath, username: 'guest', password: 'guest'});
  const policies = new PoliciesApi(configuration);
  const queues = new QueuesApi(configuration);
  const vhost = '/';

  const policy = {pattern: `^${name}$`, definition: {haMode: 'exactly', haParams: 2}} as const;
  const preview = await policies.putPoliciesByVhostByName({vhost, name, policy, dryRun: true});
  console.log(`matched ${preview?.matched}`);
  await policies.putPoliciesByVhostByName({vhost, name, policy});
  await policies.putPoliciesByVhostByName({vhost, name, policy: await policies.getPoliciesByVhostByName({vhost, name})});

  for (const queue of await queues.getQueues()) {
    console.log(`queue ${queue.name} has policy ${queue.policy}`);
  }
  console.log(`page ${(await queues.getQueuesDetailed({page: 1, name})).items[0].name}`);

  const {messages} = await queues.getQueuesByVhostByNameMessages({vhost, name, count: 1});
  const body = await queues.getQueuesByVhostByNameMessagesByIdBody({vhost, name, id: messages[0].id});
  console.log(`body [${new Int8Array(await body.arrayBuffer()).join(', ')}]`);

  const queueDeclaration = {durable: true, arguments: {'x-max-length': 5, 'x-owner': 'shop'}};
  await queues.putQueuesByVhostByName({vhost, name: `${name}-declared`, queueDeclaration});
}

main(process.argv[2], process.argv[3]);
