package dev.rondo.compat.chaos.bytes;

import dev.rondo.server.request.RequestDecoder;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ProtocolException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/** Checks that the bytes of a connection are decoded to the same requests, no matter in which pieces they arrive. */
final class RequestPieces {
    private static final int LONGEST_PIECE = 20;

    private RequestPieces() {}

    static void take(byte[] input) {
        SplittableRandom random = new SplittableRandom(input.length);
        boolean authenticated = random.nextBoolean();
        String atOnce = decoded(input, authenticated, random, input.length);
        String inPieces = decoded(input, authenticated, random, LONGEST_PIECE);
        ByteTargets.check(atOnce.equals(inPieces), "at once " + atOnce + ", in pieces " + inPieces);
    }

    /** Returns the decoded requests, followed by the error that rejected the remaining bytes, if any. */
    private static String decoded(byte[] input, boolean authenticated, SplittableRandom random, int longest) {
        RequestDecoder decoder = new RequestDecoder();
        decoder.authenticated(authenticated);
        List<String> requests = new ArrayList<>();
        byte[] kept = {};
        int received = 0;
        try {
            while (received < input.length) {
                int piece =
                        Math.min(input.length - received, longest == input.length ? longest : random.nextInt(longest));
                byte[] present = Arrays.copyOf(kept, kept.length + piece);
                System.arraycopy(input, received, present, kept.length, piece);
                received += piece;
                decoder.position(0);
                for (byte[][] next = decoder.next(present, present.length);
                        next != null;
                        next = decoder.next(present, present.length)) {
                    StringBuilder words = new StringBuilder();
                    for (byte[] word : next) {
                        words.append(word.length).append(Ascii.string(word));
                    }
                    requests.add(words.toString());
                }
                kept = Arrays.copyOfRange(present, decoder.position(), present.length);
            }
        } catch (ProtocolException e) {
            requests.add("refused: " + e.getMessage());
        }
        return requests.toString();
    }
}
