<?php
// Laravel's queue and cache, with the settings of a new project: the queue in database 0, the cache in database 1.
// With the name of a queue, this is "artisan queue:work"; without one, it serves JobQueue.java and Cache.java.
require 'Illuminate/autoload.php';

use Illuminate\Contracts\Debug\ExceptionHandler;
use Illuminate\Contracts\Queue\ShouldQueue;
use Illuminate\Foundation\Application;
use Illuminate\Queue\Console\WorkCommand;
use Symfony\Component\Console\Input\ArrayInput;
use Symfony\Component\Console\Output\ConsoleOutput;

class Report implements ShouldQueue
{
    public function __construct(private string $name)
    {
    }

    public function handle(): void
    {
        echo "done $this->name\n";
    }
}

function application(): Application
{
    ['host' => $host, 'port' => $port] = parse_url(getenv('REDIS_URL'));
    $app = new Application(__DIR__);
    $app->instance('env', 'production');
    $app->instance('config', new Illuminate\Config\Repository([
        'database' => ['redis' => [
            'client' => 'phpredis',
            'options' => ['prefix' => 'laravel_database_'],
            'default' => ['host' => $host, 'port' => $port, 'database' => 0],
            'cache' => ['host' => $host, 'port' => $port, 'database' => 1],
        ]],
        'queue' => ['default' => 'redis', 'connections' => [
            'redis' => ['driver' => 'redis', 'connection' => 'default', 'queue' => 'default', 'retry_after' => 90],
        ]],
        'cache' => ['default' => 'redis', 'prefix' => 'laravel_cache', 'stores' => [
            'redis' => ['driver' => 'redis', 'connection' => 'cache'],
        ]],
        'logging' => ['default' => 'errorlog', 'channels' => ['errorlog' => ['driver' => 'errorlog']]],
    ]));
    $app->singleton(ExceptionHandler::class, Illuminate\Foundation\Exceptions\Handler::class);
    $app->register(Illuminate\Bus\BusServiceProvider::class);
    $app->register(Illuminate\Cache\CacheServiceProvider::class);
    $app->register(Illuminate\Queue\QueueServiceProvider::class);
    $app->register(Illuminate\Redis\RedisServiceProvider::class);
    $app->boot();
    return $app;
}

function work(Application $app, string $queue): int
{
    $command = new WorkCommand($app['queue.worker'], $app['cache.store']);
    $command->setLaravel($app);
    return $command->run(new ArrayInput(['--queue' => $queue, '--force' => true]), new ConsoleOutput());
}

function add(Application $app, string $queue, string ...$names): string
{
    foreach ($names as $name) {
        $app['queue']->pushOn($queue, new Report($name));
    }
    return 'OK';
}

function serve(Application $app): int
{
    while ($line = fgets(STDIN)) {
        $words = explode(' ', trim($line));
        $answer = match (array_shift($words)) {
            'add' => add($app, ...$words),
            'put' => collect($words)->every(fn ($key) => $app['cache']->put($key, $key, 600)) ? 'OK' : 'failed',
            'get' => implode(' ', array_filter($app['cache']->many($words))),
            'clear' => $app['cache']->flush() ? 'OK' : 'failed',
        };
        echo "= $answer\n";
    }
    return 0;
}

exit($argc > 1 ? work(application(), $argv[1]) : serve(application()));
