<?php
// Predis through Sentinel. It reads before it writes, because it stays with the primary after a write.

require 'Predis/autoload.php';

$client = new Predis\Client(["tcp://127.0.0.1:$argv[1]"], ['replication' => 'sentinel', 'service' => 'mymaster']);
echo $client->get('greeting'), ' ', $client->incr('visits');
